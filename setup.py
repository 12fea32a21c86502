"""Builds in a temporary folder. Everything else is in pyproject.toml.

By default, setuptools reuses ``build/``, so a wheel would contain every file that an earlier version has left there.
"""

from tempfile import TemporaryDirectory

from setuptools import setup

with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
    setup(options={"build": {"build_base": folder}})
