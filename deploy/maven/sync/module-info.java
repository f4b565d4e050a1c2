/// Folder synchronization and offline replicas. The unqualified exports are the public API.
module io.skerry.sync {
  requires transitive io.skerry.client;
  requires java.management;
  requires java.sql;
  requires org.slf4j;
  requires org.xerial.sqlitejdbc;

  exports io.skerry.sync;
  exports io.skerry.sync.folder;
  exports io.skerry.sync.replica;
}
