/// The replication and membership protocols and the CRDT merge rules. Requires only `java.base`.
module dev.verdigris.core {
  requires static org.jspecify;

  exports dev.verdigris.versionvector;
  exports dev.verdigris.batching;
  exports dev.verdigris.broadcast;
  exports dev.verdigris.collect;
  exports dev.verdigris.crdt;
  exports dev.verdigris.deletion;
  exports dev.verdigris.fork;
  exports dev.verdigris.hash;
  exports dev.verdigris.healthprotocol;
  exports dev.verdigris.intake;
  exports dev.verdigris.model;
  exports dev.verdigris.statemachine;
  exports dev.verdigris.protocol;
  exports dev.verdigris.removal;
  exports dev.verdigris.swim;
  exports dev.verdigris.sync;
  exports dev.verdigris.text;
  exports dev.verdigris.time;
  exports dev.verdigris.verify;
  exports dev.verdigris.wire;
}
