package io.skerry.transfer.store;

/// Shows that the fake behind the engine's tests behaves like a real store.
final class MemoryStoreTest extends StoreContract {
  private final Store store = new MemoryStore();

  @Override
  protected Store store() {
    return store;
  }

  @Override
  protected Location root() {
    return Location.of("/");
  }
}
