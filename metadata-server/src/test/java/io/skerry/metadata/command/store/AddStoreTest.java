package io.skerry.metadata.command.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.store.ExternalStore;
import org.junit.jupiter.api.Test;

class AddStoreTest {
  private final MetadataFixture fixture = new MetadataFixture();

  private long add(String name, String url) {
    var store = new ExternalStore(0, name, url, "", "", "", false);
    return fixture.runOk(new AddStore(MetadataFixture.ADMIN, store)).ids().getFirst();
  }

  @Test
  void onlyTheSameLocationGetsTheIdOfARemovedStore() {
    long id = add("cold", "file:/a");
    fixture.runOk(new RemoveStore(MetadataFixture.ADMIN, "cold"));
    assertNotEquals(id, add("cold", "file:/b"));
    assertEquals(id, add("old", "file:/a"));
    assertFalse(fixture.store().get(ExternalStore.key((int) id)).orElseThrow().removed());
  }
}
