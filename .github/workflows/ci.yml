name: CI
on:
  push: { branches: [main] }
  pull_request:
permissions: { contents: read }
jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - { logs: tests, command: .ci/run }
          - { logs: drills, command: ./dev drill && ./dev package --check deb tool }
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: actions/setup-dotnet@v4
        with: { global-json-file: global.json }
      - run: sudo --preserve-env=DOTNET_ROOT env "PATH=$PATH" sh -c '${{ matrix.command }}'
      - uses: actions/upload-artifact@v4
        if: failure()
        with: { name: '${{ matrix.logs }}', path: 'artifacts/${{ matrix.logs }}' }
