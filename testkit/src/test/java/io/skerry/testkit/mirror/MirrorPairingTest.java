package io.skerry.testkit.mirror;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorIdentity;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.MirrorPairing;
import io.skerry.mirror.MirrorPairing.Mode;
import io.skerry.mirror.MirrorPairing.Result;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Pairing, its refusals, and the lifetime of the identities that it creates.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class MirrorPairingTest {
  private static final Duration TTL = Duration.ofMinutes(5);
  private static final String A = "pairing-a";
  private static final String B = "pairing-b";
  private static final String C = "pairing-c." + "x".repeat(53);

  private static Skerry admin;
  private static Mirrors mirrors;

  @TempDir Path root;

  @BeforeAll
  static void createNamespaces(LocalCluster cluster) throws IOException {
    admin = cluster.connect("admin");
    mirrors = admin.cluster().mirrors();
    for (String name : List.of(A, B, C)) {
      admin.cluster().createNamespace(TestNamespaces.plain(name));
    }
  }

  @AfterEach
  void deleteLinks() throws IOException {
    for (MirrorLink link : links()) {
      mirrors.delete(link.namespace(), link.id());
    }
    for (MirrorIdentity identity : identities()) {
      mirrors.revoke(identity.principal());
    }
  }

  @AfterAll
  static void close() {
    admin.close();
  }

  @Test
  void localRefusalsLeaveTokenUnusedAndRevocable() throws IOException {
    String token = mirrors.createToken(B, TTL);
    admin.files().createDirectory("/" + A + "/file", 0755);
    assertRefused("is not empty", () -> pair(A, token, Mode.PULL));
    admin.files().removeDirectory("/" + A + "/file");
    assertRefused("cannot mirror itself", () -> pair(B, token, Mode.PUSH));
    assertRefused("unknown namespace", () -> pair("pairing-missing", token, Mode.PUSH));
    assertRefused("malformed", () -> pair(A, token.substring(0, 60), Mode.PUSH));
    assertRefused("skerry mirror create", () -> JoinClient.join(token, List.of(), TTL));
    Files.createDirectories(root.resolve(C).resolve("unrelated"));
    assertRefused("choose another --name", () -> pair(C, token, Mode.PUSH));

    assertEquals(
        List.of(true), identities().stream().map(it -> it.tokenExpires().isPresent()).toList());
    mirrors.revoke(identities().getFirst().principal());
    assertFails(ErrorCode.TOKEN_REFUSED, () -> pair(A, token, Mode.PUSH));
    assertEquals(List.of(), identities());
  }

  @Test
  void remoteRefusalLeavesNoLinkAndTokenWorksAgainOnlyHere(@TempDir Path elsewhere)
      throws IOException {
    String token = mirrors.createToken(B, TTL);
    admin.files().createDirectory("/" + B + "/file", 0755);
    assertRefused("is not empty", () -> pair(A, token, Mode.PUSH));
    admin.files().removeDirectory("/" + B + "/file");
    assertEquals(List.of(), links());
    try (Stream<Path> directories = Files.list(root)) {
      assertEquals(List.of(), directories.filter(LinkDirectory::exists).toList());
    }
    assertEquals(List.of(B), identities().stream().map(MirrorIdentity::namespace).toList());
    assertFails(
        ErrorCode.TOKEN_REFUSED,
        () -> MirrorPairing.pair(admin, elsewhere, request(A, token, Mode.PUSH)));

    Result result = pair(A, token, Mode.PUSH);

    assertFalse(result.existed());
    assertPaired(result);
    assertEquals(result.directory(), pair(A, token, Mode.PUSH).directory());
    assertEquals(
        PosixFilePermissions.fromString("rwx------"),
        Files.getPosixFilePermissions(root.resolve(A)));
  }

  @ParameterizedTest
  @EnumSource(names = {"PUSH", "PULL"})
  void resumesAfterCrashAroundLocalRow(Mode mode) throws IOException {
    for (boolean applied : List.of(false, true)) {
      String token = mirrors.createToken(B, TTL);
      Skerry crashing = crashAtCreate(Skerry.class, admin, applied);
      assertThrows(
          CancellationException.class,
          () -> MirrorPairing.pair(crashing, root, request(A, token, mode)));

      Result result = pair(A, token, mode);

      assertPaired(result);
      result.directory().delete();
      deleteLinks();
    }
  }

  @Test
  void refusesCycles() throws IOException {
    pair(A, mirrors.createToken(B, TTL), Mode.TWO_WAY);
    pair(B, mirrors.createToken(C, TTL), Mode.TWO_WAY);
    String token = mirrors.createToken(A, TTL);

    assertRefused("cycle", () -> pair(B, token, Mode.PUSH));
    for (Mode mode : Mode.values()) {
      assertRefused("cycle", () -> pair(C, token, mode));
    }
    assertEquals(4, links().size());
  }

  @Test
  void pairingAgainKeepsStateAndRevokesOldIdentities() throws IOException {
    LinkDirectory old = pair(A, mirrors.createToken(B, TTL), Mode.PUSH).directory();
    Files.writeString(old.stateFile(), "state");
    try (Skerry service = Skerry.connect(old.remote().config())) {
      Result result = pair(B, mirrors.createToken(A, TTL), Mode.PULL);

      assertTrue(result.existed());
      assertPaired(result);
      assertEquals(old.id(), result.link().id());
      assertEquals(A, result.directory().local().namespace());
      assertEquals("state", Files.readString(old.stateFile()));
      assertFalse(Files.exists(old.local().identity()));
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertRefused("was revoked", () -> service.files().stat("/" + B)));
    }
  }

  @Test
  void deletionRevokesAndIsRecognizedByService() throws IOException {
    LinkDirectory link = pair(A, mirrors.createToken(B, TTL), Mode.PUSH).directory();
    try (Skerry local = Skerry.connect(link.local().config());
        Skerry remote = Skerry.connect(link.remote().config())) {
      mirrors.delete(A, link.id());
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () -> assertFails(ErrorCode.MIRROR_DELETED, () -> local.files().stat("/" + A)));
      assertFails(ErrorCode.MIRROR_DELETED, () -> local.cluster().mirrors().get(A, link.id()));
      assertFails(ErrorCode.NOT_PERMITTED, () -> remote.cluster().mirrors().delete(B, link.id()));
      mirrors.delete(B, link.id());
    }
    assertEquals(List.of(), identities());
  }

  @Test
  void identityWithoutLinkCannotObtainOneAfterPairing() throws IOException {
    Result result = pair(A, mirrors.createToken(B, TTL), Mode.PUSH);
    MirrorLink link = mirrors.update(result.link().withPrincipal("admin/admin"));
    MirrorSpec spec =
        new MirrorSpec(
            A, "other", "other", link.role(), link.peer(), "", link.settings(), false, false);
    try (Skerry thief = Skerry.connect(result.directory().local().config())) {
      assertFails(ErrorCode.NOT_PERMITTED, () -> thief.cluster().mirrors().create(spec));
      assertFails(ErrorCode.FENCED, () -> thief.cluster().mirrors().acquire(A, link.id()));
    }
  }

  /// Stops the caller without cleanup, just before or after it creates a row.
  private static <T> T crashAtCreate(Class<T> type, Object target, boolean applied) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              if (method.getName().equals("create")) {
                if (applied) {
                  method.invoke(target, arguments);
                }
                throw new CancellationException();
              }
              Object result = method.invoke(target, arguments);
              return List.of("cluster", "mirrors").contains(method.getName())
                  ? crashAtCreate(method.getReturnType(), result, applied)
                  : result;
            }));
  }

  /// Checks that the directory, the rows and the valid identities name the same two principals.
  private static void assertPaired(Result result) throws IOException {
    List<String> stored =
        Stream.of(result.directory().local(), result.directory().remote())
            .map(LinkDirectory.Side::principal)
            .sorted()
            .toList();
    assertEquals(stored, links().stream().map(MirrorLink::principal).sorted().toList());
    assertEquals(stored, identities().stream().map(MirrorIdentity::principal).sorted().toList());
  }

  private Result pair(String namespace, String token, Mode mode) throws IOException {
    return MirrorPairing.pair(admin, root, request(namespace, token, mode));
  }

  private static MirrorPairing.Request request(String namespace, String token, Mode mode) {
    return new MirrorPairing.Request(
        namespace, token, Optional.empty(), mode, Optional.empty(), false, Set.of(), false, false);
  }

  private static List<MirrorLink> links() throws IOException {
    return mirrors.list().stream().filter(it -> it.namespace().startsWith("pairing-")).toList();
  }

  private static List<MirrorIdentity> identities() throws IOException {
    return mirrors.identities().stream()
        .filter(it -> it.namespace().startsWith("pairing-"))
        .toList();
  }

  private static void assertRefused(String reason, Executable call) {
    IOException e = assertThrows(IOException.class, call);
    assertTrue(String.valueOf(e.getMessage()).contains(reason), e::toString);
  }

  private static void assertFails(ErrorCode code, Executable call) {
    SkerryException e = assertThrows(SkerryException.class, call);
    assertEquals(code, e.errorCode(), e::toString);
  }
}
