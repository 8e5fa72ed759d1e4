ARG BASE
FROM ${BASE}
COPY wheels /wheels
ENV PIP_NO_INDEX=1 PIP_FIND_LINKS=/wheels PIP_BREAK_SYSTEM_PACKAGES=1
RUN chmod 1777 /tmp && PYTHONPATH="$(echo /wheels/pip-*.whl)" python3 -m pip install --ignore-installed pip
