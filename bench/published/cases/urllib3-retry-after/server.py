import urllib3
from serve import DEPENDENCY, serve

retries = urllib3.Retry(total=2, status_forcelist=[429, 500, 502, 503, 504], backoff_factor=0.1, respect_retry_after_header=False)
http = urllib3.PoolManager(retries=retries, timeout=0.5, maxsize=50)


def handle(method, path, body):
    response = http.request('PUT', f'{DEPENDENCY}/orders/{path[1]}', body=f'{{"key":"{path[1]}"}}')
    return 200 if response.status < 400 else 502, {}


serve(handle)
