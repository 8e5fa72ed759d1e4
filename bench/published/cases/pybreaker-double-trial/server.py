from urllib.request import urlopen
import pybreaker
from serve import DEPENDENCY, serve

breaker = pybreaker.CircuitBreaker(fail_max=3, reset_timeout=1)


@breaker
def charge(key):
    with urlopen(f'{DEPENDENCY}/charges/{key}', data=b'', timeout=1) as response:
        response.read()


serve(lambda _method, path, _body: (200, charge(path[1])))
