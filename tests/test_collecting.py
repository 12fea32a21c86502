"""A worker runs thousands of tests, so it must free what the earlier ones have left."""

import gc
import weakref

from tests.conftest import collect_garbage


class Ring:
    def __init__(self):
        self.itself = self


def test_garbage_is_freed_even_if_it_has_outlived_a_collection(monkeypatch):
    ring = Ring()
    remains = weakref.ref(ring)
    gc.collect(1)
    del ring
    monkeypatch.setattr("tests.conftest.COLLECT_ABOVE", -1)
    collect_garbage()
    assert remains() is None
