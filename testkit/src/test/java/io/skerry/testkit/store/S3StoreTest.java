package io.skerry.testkit.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.store.ObjectStore;
import io.skerry.store.ObjectStores;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreException;
import io.skerry.store.StoreException.Kind;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.store.StoreProxy.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The contract for S3 stores, and their behavior when the server fails.
@Tag("e2e")
@Requires(Requires.Feature.MINIO)
class S3StoreTest extends ObjectStoreContract {
  private static Minio minio;

  @TempDir Path dir;
  private StoreProxy proxy;
  private StoreDescriptor info;
  private Path credentials;
  private ObjectStore store;

  @BeforeAll
  static void startServer(@TempDir Path data) throws IOException {
    minio = new Minio(data);
  }

  @AfterAll
  static void stopServer() {
    minio.close();
  }

  @BeforeEach
  void open() throws IOException {
    proxy = new StoreProxy(minio.port());
    credentials = Files.writeString(dir.resolve("credentials"), Minio.credentials("cold"));
    String url = "s3://" + Minio.BUCKET + "/" + dir.getFileName();
    info = new StoreDescriptor(1, "cold", url, proxy.endpoint(), "", "");
    store = ObjectStores.open(info, "cluster", Optional.of(credentials));
  }

  @AfterEach
  void close() throws IOException {
    store.close();
    proxy.close();
  }

  @Override
  ObjectStore store() {
    return store;
  }

  @Test
  void anUploadIsOneRequestWithoutOverhead() throws StoreException {
    put("packs/a");

    assertEquals(new StoreProxy.Counts(1, DATA.length, 0), proxy.counts());
  }

  @Test
  void anUploadThatIsCorruptedInTransitIsNotStored() throws StoreException {
    proxy.setFault(Fault.CORRUPT);
    assertFails(Kind.UNAVAILABLE, () -> put("packs/a"));

    proxy.setFault(Fault.NONE);
    assertEquals(Optional.empty(), store.stat("packs/a"));
  }

  @Test
  void findsTheClustersOfAStoreThatIsKnownOnlyByItsUrl() throws StoreException {
    put("backups/1-1/manifest");

    assertEquals(
        List.of("cluster"),
        ObjectStores.clusters(
            StoreDescriptor.ofUrl(info.url(), info.endpoint(), ""), Optional.of(credentials)));
  }
}
