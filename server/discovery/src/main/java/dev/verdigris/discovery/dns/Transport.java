package dev.verdigris.discovery.dns;

/// How a query arrived.
enum Transport {
  UDP,
  TCP
}
