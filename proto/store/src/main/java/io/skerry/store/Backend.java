package io.skerry.store;

import java.util.List;

/// A kind of store, with the operations that only this package needs.
interface Backend extends ObjectStore {
  /// Prepares the root for its first object, and checks what is particular to this kind of store.
  void prepare() throws StoreException;

  /// Returns the names of the directories directly below the root.
  List<String> directories() throws StoreException;
}
