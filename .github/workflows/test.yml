# Builds the wheel and the sdist, and tests that wheel on three systems, with the oldest and the newest Python.
# Also checks the source. publish.yml runs this before it publishes.
name: Test

on:
  pull_request:
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  lint:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - run: python -m pip install --constraint requirements.lock --editable '.[test,fast]'
      - run: ruff check .
      - run: ruff format --check .
      - run: python tools/check_style.py
      - run: mypy
      - run: lint-imports
      - run: python tools/check_cycles.py
      - run: npm ci --no-audit --no-fund
      - run: npm run check

  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - run: python -m pip install uv
      - run: python -m uv build # the wheel is built from the sdist, so its tests cover both
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: dist
          if-no-files-found: error

  test:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { system: ubuntu-latest, python: "3.14" }
          - { system: ubuntu-latest, python: "3.15" }
          - { system: macos-latest, python: "3.14" }
          - { system: windows-latest, python: "3.14" }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: ${{ matrix.python }}
      - uses: actions/download-artifact@v8
        with:
          name: dist
          path: dist
      - name: Install the wheel and Vyper, run the main commands and the quick tests
        run: python tools/check_installed.py
      - name: Run the other tests of what earlier releases promised
        if: runner.os == 'Linux'
        run: python tools/check_installed.py tests -m "not quick" tests/released
      - name: Run the tests that cross features, and the walk
        if: runner.os == 'Linux'
        run: python tools/check_installed.py tests -m "crossing and not quick"
