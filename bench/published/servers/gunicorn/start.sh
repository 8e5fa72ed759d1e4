export PYTHONDONTWRITEBYTECODE=1
exec gunicorn --chdir /etc/server --workers 3 --bind 0.0.0.0:8000 store:application
