# Binary parameters and results.
import sys
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from uuid import UUID

import psycopg
from psycopg.types.json import Jsonb
from psycopg.types.numeric import Float4

with psycopg.connect(f"postgres://postgres:hunter2@127.0.0.1:{sys.argv[1]}?sslmode=disable&gssencmode=disable", autocommit=True) as db:
    for values in [
        (1250, -70000, 2**62 + 1, True, None, 0.1, Float4(2.5), "größe", b"\0\1"),
        (Decimal("12.50"), Decimal("-0.00007"), Decimal("1e9"), Decimal("NaN"), UUID(int=2**127 + 1), Jsonb({"a": 1})),
        (date(2024, 2, 29), time(1, 2, 3), datetime(1999, 12, 31, 23, 59, 59, 500), datetime(2026, 3, 1, tzinfo=timezone.utc)),
        (timedelta(days=2, seconds=1.5), [1, None, 3], ["order-1", "b"]),
    ]:
        db.execute("SELECT " + ", ".join(f"%b AS {name}" for name, _ in zip("abcdefghi", values)), values, binary=True)
