# Publishes a release when its tag is pushed. It needs a trusted publishing policy that names this file, and the secret
# NUGET_USER: see "Make a release" in docs/CONTRIBUTING.md.
# After a failure, repeat only the failed job. It skips published packages, and its symbols still match them.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json

      - name: Check the tag and the NuGet user
        env:
          HAS_USER: ${{ secrets.NUGET_USER != '' }}
        run: |
          version=$(dotnet msbuild src/Grains -getProperty:VersionPrefix)
          if [[ $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but VersionPrefix in Directory.Build.props needs v$version."
            exit 1
          fi
          if [[ $HAS_USER != true ]]; then
            echo "::error::Add the repository secret NUGET_USER, with your profile name in the NuGet Gallery."
            exit 1
          fi

  ci:
    needs: check
    uses: ./.github/workflows/ci.yml

  publish:
    needs: ci
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
      id-token: write
      packages: write
    env:
      PLATFORMS: linux/amd64,linux/arm64
    steps:
      - uses: actions/checkout@v5
        with:
          # The other tags decide whether this release is the latest.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/download-artifact@v7
        with:
          name: packages
          path: artifacts/feed

      # The SDK cross-compiles. Only the short RUN steps of the final arm64 stages are emulated.
      - uses: docker/setup-qemu-action@v4
        with:
          platforms: arm64
      - uses: docker/setup-buildx-action@v4

      # The builds and both logins come before any push, because a published package cannot be replaced.
      - name: Build the images into the builder's cache
        run: |
          for target in silo lockctl; do
            docker buildx build --platform "$PLATFORMS" --target "$target" --file deploy/docker/Dockerfile \
              --output type=cacheonly .
          done

      # The temporary key lasts for an hour.
      - name: Log in to the NuGet Gallery
        id: nuget
        uses: NuGet/login@v1
        with:
          user: ${{ secrets.NUGET_USER }}

      - name: Log in to the container registry
        env:
          TOKEN: ${{ github.token }}
        run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"

      - name: Push the images
        run: |
          highest=$(git tag --list | grep -xE 'v[0-9]+\.[0-9]+\.[0-9]+' | sort --version-sort | tail -n 1)
          for target in silo lockctl; do
            image=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/lockactors-$target
            tags=(--tag "$image:${GITHUB_REF_NAME#v}")
            [[ $GITHUB_REF_NAME != "$highest" ]] || tags+=(--tag "$image:latest")
            docker buildx build --platform "$PLATFORMS" --target "$target" --file deploy/docker/Dockerfile \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" "${tags[@]}" --push .
          done

      # Symbols have their own push, because NuGet skips them with a package that is already published. The SDK's
      # default source is the public NuGet gallery.
      - name: Push the packages and their symbols
        env:
          NUGET_API_KEY: ${{ steps.nuget.outputs.NUGET_API_KEY }}
        run: |
          gallery=$(dotnet nuget list source --format short | awk '$1 == "E" && $2 ~ /^https:/ { print $2; exit }')
          options=(--source "$gallery" --api-key "$NUGET_API_KEY" --skip-duplicate)
          dotnet nuget push 'artifacts/feed/*.nupkg' "${options[@]}" --no-symbols
          dotnet nuget push 'artifacts/feed/*.snupkg' "${options[@]}"
