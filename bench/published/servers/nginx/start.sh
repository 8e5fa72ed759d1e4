mkdir -p /var/lib/nginx
exec nginx -e stderr -c /etc/server/nginx.conf
