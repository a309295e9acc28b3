# A GitHub Actions job that tests your project against a Carecord network.
# Set the repository variables CARECORD_REPOSITORY (an address for git) and CARECORD_COMMIT.
name: Test

on: [push, pull_request]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - id: cache
        uses: actions/cache/restore@v4
        with:
          path: ~/.local/carecord
          key: carecord-${{ runner.os }}-${{ runner.arch }}-${{ vars.CARECORD_COMMIT }}
      - name: Build Carecord, once for each commit
        if: steps.cache.outputs.cache-hit != 'true'
        env:
          REPOSITORY: ${{ vars.CARECORD_REPOSITORY }}
          COMMIT: ${{ vars.CARECORD_COMMIT }}
        run: |
          sudo apt-get update && sudo apt-get install -y libclang-dev
          rustup toolchain install 1.100 --profile minimal
          cargo +1.100 install --locked --git "$REPOSITORY" --rev "$COMMIT" --root ~/.local/carecord carecord
      # Saved now, because a job whose tests fail saves nothing at its end.
      - if: steps.cache.outputs.cache-hit != 'true'
        uses: actions/cache/save@v4
        with:
          path: ~/.local/carecord
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - run: |
          echo "$HOME/.local/carecord/bin" >> "$GITHUB_PATH"
          echo "CARECORD_DIR=$RUNNER_TEMP/network" >> "$GITHUB_ENV"
      - run: carecord network demo --timeout 180
      - name: Run your tests
        run: make test
      - name: Keep the nodes' logs
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: carecord-logs
          path: ${{ runner.temp }}/network/logs
      - if: always()
        run: carecord network remove
