# Publishes a release when its tag is pushed. The only secret that it needs is NUGET_API_KEY.
# A run that has failed can be repeated, because it skips the packages that are already published.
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

      - name: Check the tag and the key
        env:
          HAS_KEY: ${{ secrets.NUGET_API_KEY != '' }}
        run: |
          version=$(dotnet msbuild src/Grains -getProperty:VersionPrefix)
          if [[ $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but VersionPrefix in Directory.Build.props needs v$version."
            exit 1
          fi
          if [[ $HAS_KEY != true ]]; then
            echo "::error::Add the repository secret NUGET_API_KEY, with a key that may push the packages."
            exit 1
          fi

  ci:
    needs: check
    uses: ./.github/workflows/ci.yml

  publish:
    needs: ci
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: artifacts/feed

      # Both images are built before anything is pushed, because a published package cannot be replaced.
      - name: Build the images
        run: |
          for target in silo lockctl; do
            image=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/lockactors-$target
            docker build --target "$target" --file deploy/docker/Dockerfile \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
              --tag "$image:${GITHUB_REF_NAME#v}" .
          done

      - name: Push the images
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          for target in silo lockctl; do
            docker push "ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/lockactors-$target:${GITHUB_REF_NAME#v}"
          done

      # The command also pushes the symbol package that is beside each package. The SDK's default source is the
      # public NuGet gallery.
      - name: Push the packages and their symbols
        env:
          NUGET_API_KEY: ${{ secrets.NUGET_API_KEY }}
        run: |
          gallery=$(dotnet nuget list source --format short | awk '$1 == "E" && $2 ~ /^https:/ { print $2; exit }')
          dotnet nuget push 'artifacts/feed/*.nupkg' --source "$gallery" --api-key "$NUGET_API_KEY" --skip-duplicate
