/// Imports Corrosion databases.
module dev.verdigris.importer {
  requires dev.verdigris.store;
  requires static org.jspecify;

  exports dev.verdigris.importer;
}
