name: Set up the build
description: Installs Java, and puts the Maven of the wrapper on the path, because the runner's Maven can be too old.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
        cache: maven
    # The scripts that call mvn run only on Linux. On other systems, call ./mvnw.
    - if: runner.os == 'Linux'
      shell: bash
      run: |
        maven_home=$(./mvnw -B -v | sed -n 's/^Maven home: //p')
        test -x "$maven_home/bin/mvn"
        echo "$maven_home/bin" >> "$GITHUB_PATH"
