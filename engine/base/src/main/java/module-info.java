/// General code that several modules share. It depends on no other Verdigris module, and is not a
/// supported API.
module dev.verdigris.base {
  requires jdk.management;
  requires transitive tools.jackson.core;
  requires static org.jspecify;

  exports dev.verdigris.concurrent;
  exports dev.verdigris.io;
  exports dev.verdigris.json;
  exports dev.verdigris.memory;
}
