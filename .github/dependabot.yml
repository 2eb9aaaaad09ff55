# The libraries that are shipped, and the workflow's actions. The test suites pin the versions of
# third-party clients that the manual lists as tested, so those are updated by hand.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      libraries:
        update-types: [minor, patch]
  - package-ecosystem: npm
    directory: /clients/typescript
    schedule:
      interval: monthly
  - package-ecosystem: pip
    directory: /clients/python
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
