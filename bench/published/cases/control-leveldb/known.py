"""A write fails half way, as on a full disk. LevelDB acknowledges the next one, and drops it when it is opened again."""
import resource
import tempfile

import plyvel

with tempfile.TemporaryDirectory() as folder:
    db = plyvel.DB(folder, create_if_missing=True)
    usual = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (4096, usual[1]))
    try:
        db.put(b'refused', b'x' * 6000, sync=True)
    except plyvel.IOError:
        pass
    resource.setrlimit(resource.RLIMIT_FSIZE, usual)
    db.put(b'acknowledged', b'1', sync=True)
    db.close()
    print('the acknowledged write is', 'kept' if plyvel.DB(folder).get(b'acknowledged') else 'lost')
