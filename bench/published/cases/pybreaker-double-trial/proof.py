import time
import pybreaker
from serve import verdict

breaker = pybreaker.CircuitBreaker(reset_timeout=1)
breaker.open()
time.sleep(1.2)
calls = []
breaker.call(calls.append, 'charge')
verdict(len(calls) > 1, f'one trial made {calls}')
