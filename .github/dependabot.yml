version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: monthly
    groups:
      maven:
        update-types: [minor, patch]
    ignore:
      # Later versions do not run on JDK 17.
      - dependency-name: com.google.errorprone:error_prone_core

  - package-ecosystem: npm
    directory: /docs
    schedule:
      interval: monthly
    groups:
      site:
        patterns: ['*']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
