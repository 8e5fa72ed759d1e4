from aiohttp import ClientSession, web
from async_lru import alru_cache
from serve import DEPENDENCY


class Items:
    @alru_cache(maxsize=1000)
    async def load(self, key):
        async with ClientSession() as http, http.get(f'{DEPENDENCY}/items/{key}') as response:
            if response.status == 404:
                return None
            response.raise_for_status()
            return await response.json()

    async def save(self, key, value):
        try:
            async with ClientSession() as http, http.put(f'{DEPENDENCY}/items/{key}', json=value) as response:
                response.raise_for_status()
        finally:
            (getattr(self.load, 'cache_invalidate', None) or self.load.invalidate)(key)  # renamed in 2.0


async def handle(request):
    key = request.match_info['key']
    return web.json_response(await (items.save(key, await request.json()) if request.method == 'PUT' else items.load(key)))


items, app = Items(), web.Application()
app.router.add_route('*', '/items/{key}', handle)
web.run_app(app, port=8080)
