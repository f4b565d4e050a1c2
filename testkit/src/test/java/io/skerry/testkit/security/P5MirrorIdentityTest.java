package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.ClassPath;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.skerry.client.ChangeFeed;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.client.spi.PinnedPath;
import io.skerry.mirror.MirrorPairing;
import io.skerry.mirror.MirrorPairing.Mode;
import io.skerry.mirror.MirrorPairing.Result;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.MirrorToken;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: a mirror identity is the superuser of one namespace's files and has no other rights.
@ExtendWith(SharedCluster.class)
class P5MirrorIdentityTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String NAMESPACE = "confined";

  /// The permitted metadata RPCs that name no namespace.
  private static final Set<String> UNSCOPED =
      Set.of(
          "WhoAmI",
          "ListServers",
          "ListNamespaces",
          "ListUsers",
          "ListGroups",
          "LocateNamespaces",
          "ListLaterNamespaces",
          "CreateLaterToken",
          "RenewCertificate",
          "RevokeMirrorIdentity",
          "EndMirrorPairing",
          "RenewSession",
          "EndSession",
          "ExchangeProgress",
          "KeepPartnerToken",
          "OpenFiles", // Only its entries do.
          "Multiplex");

  private static Skerry admin;
  private static Skerry mirror;
  private static ClientConfig config;

  @BeforeAll
  static void pair(LocalCluster cluster, @TempDir Path root) throws IOException {
    admin = cluster.connect("admin");
    admin
        .cluster()
        .createNamespace(TestNamespaces.plain(NAMESPACE).withOwner("alice").withMode(0700));
    admin.cluster().createNamespace(TestNamespaces.plain("confined-peer"));
    admin.cluster().grantRole(NAMESPACE, "everybody", NamespaceRole.NONE);
    admin
        .cluster()
        .updateNamespace(
            NAMESPACE,
            NamespaceSettings.of(NamespaceSetting.TRASH, Duration.ofDays(1))
                .with(NamespaceSetting.QUOTA_BYTES, 1L << 20));
    String token = admin.cluster().mirrors().createToken(NAMESPACE, TIMEOUT);
    Result link =
        MirrorPairing.pair(
            admin,
            root,
            new MirrorPairing.Request(
                "confined-peer",
                token,
                Optional.empty(),
                Mode.TWO_WAY,
                Optional.empty(),
                false,
                Set.of(),
                false,
                false));
    config = link.directory().remote().config();
    mirror = Skerry.connect(config);
    mirror.cluster().mirrors().acquire(NAMESPACE, link.link().id());
  }

  @AfterAll
  static void close() throws IOException {
    mirror.close();
    String id = admin.cluster().mirrors().list(NAMESPACE).getFirst().id();
    admin.cluster().mirrors().delete(NAMESPACE, id);
    admin.cluster().mirrors().delete("confined-peer", id);
    admin.close();
  }

  @Test
  void hasSuperuserRightsWithinQuota() throws Exception {
    FileSystem files = mirror.files();
    String path = "/confined/program";
    byte[] content = Contents.of(1, 300_000);
    Contents.write(files, path, content);
    files.setOwner(path, Optional.of("bob"), Optional.of("bob"));
    files.setMode(path, 06110);
    files.setTimes(path, Optional.empty(), Optional.of(Instant.EPOCH));
    files.attributes().set(path, "user.a", new byte[1], FileAttributes.SetMode.ANY);
    files.createSpecial("/confined/device", FileType.CHARACTER_DEVICE, 0600, 1);
    files.snapshots().create(NAMESPACE, "own");

    assertEquals(06110, admin.files().stat(path).mode());
    assertEquals("bob", admin.files().stat(path).owner());
    assertArrayEquals(content, Contents.read(files, "/confined/.snapshots/own/program"));
    try (ChangeFeed feed = files.watch("/confined")) {
      assertTrue(feed.isComplete());
    }
    assertFails(
        ErrorCode.QUOTA_EXCEEDED,
        () -> Contents.write(files, "/confined/large", Contents.of(2, 2 << 20)));
  }

  @Test
  void cannotAdministerItsNamespace() throws Exception {
    FileSystem files = mirror.files();
    Contents.write(admin.files(), "/confined/trashed", new byte[1]);
    String trashed = InodePath.of("/confined/trashed", files.stat("/confined/trashed").inode());
    admin.files().snapshots().create(NAMESPACE, "kept");
    admin.files().delete("/confined/trashed");

    assertFails(ErrorCode.STALE, () -> files.truncate(trashed, 0));
    assertFails(ErrorCode.ROLE_REFUSED, () -> files.snapshots().delete(NAMESPACE, "kept"));
    // Naming an author gives none of that user's rights.
    FileSystem asAuthor = files.impersonate(new PosixUser(0, 0, List.of()));
    assertFails(ErrorCode.STALE, () -> asAuthor.truncate(trashed, 0));
    assertThrows(SkerryException.class, () -> asAuthor.stat("/demo"));
    String other =
        MirrorToken.parse(admin.cluster().mirrors().createToken(NAMESPACE, TIMEOUT))
            .account()
            .principal();
    assertFails(ErrorCode.NOT_PERMITTED, () -> mirror.cluster().mirrors().revoke(other));
    admin.cluster().mirrors().revoke(other);
  }

  @Test
  void operatorSeesItsLink(LocalCluster cluster, @TempDir Path home) throws Exception {
    CliRun operator = CliRun.ofNewOperator(cluster, home, "link-operator");
    String link = admin.cluster().mirrors().list(NAMESPACE).getFirst().name();

    assertTrue(operator.succeed("mirror", "list").contains(link));
    assertTrue(operator.run(List.of("mirror", "status")).out().contains(link));
  }

  @Test
  void isNotAUser() throws Exception {
    String name = mirror.cluster().whoAmI().name();
    assertEquals(
        List.of("admin"),
        mirror.cluster().users().stream()
            .filter(it -> it.uid() == 0)
            .map(UserAccount::name)
            .toList());
    assertFails(
        ErrorCode.NOT_FOUND,
        () -> admin.cluster().createJoinToken(Role.USER, name, "", "", TIMEOUT));
    assertFails(ErrorCode.NOT_FOUND, () -> admin.cluster().createAccessToken(name, "", TIMEOUT));
  }

  @Test
  void noPathLeadsToAnotherNamespace() throws Exception {
    FileSystem files = mirror.files();
    String secret = "/confined-peer/secret";
    Contents.write(admin.files(), secret, new byte[1]);
    long inode = admin.files().stat(secret).inode();
    files.createSymbolicLink("/confined/absolute", secret);
    files.createSymbolicLink("/confined/relative", "../confined-peer");

    for (String path : List.of(secret, InodePath.of(secret, inode), PinnedPath.of(secret, inode))) {
      assertFails(ErrorCode.PERMISSION_DENIED, () -> Contents.read(files, path));
      assertFails(ErrorCode.PERMISSION_DENIED, () -> files.truncate(path, 0));
      assertFails(ErrorCode.PERMISSION_DENIED, files.openAll(List.of(path)).getFirst()::reader);
    }
    for (String path :
        List.of("/confined/absolute", "/confined/relative/secret", "/confined/.." + secret)) {
      assertThrows(SkerryException.class, () -> Contents.read(files, path), path);
      assertThrows(SkerryException.class, () -> files.truncate(path, 0), path);
    }
    assertThrows(SkerryException.class, () -> files.cloneFile(secret, "/confined/clone", 0600));
    assertThrows(SkerryException.class, () -> files.createLink("/confined/link", secret));
    assertEquals(
        List.of(NAMESPACE),
        mirror.cluster().namespaces().stream().map(NamespaceStatus::name).toList());
    assertEquals(
        List.of(NAMESPACE),
        mirror.cluster().mirrors().list().stream().map(MirrorLink::namespace).toList());
  }

  @Test
  void everyRpcIsDeniedOrConfined(LocalCluster cluster) throws Exception {
    Map<String, String> open = new TreeMap<>();
    Set<String> denied = new TreeSet<>();
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(cluster.metadataServers().getFirst())
            .intercept(VersionCheck.INSTANCE)
            .sslContext(TlsContexts.client(config.tls()))
            .overrideAuthority(ServerNames.ofRole(Role.METADATA))
            .build();
    try {
      // The join port takes no certificates, and storage nodes require capabilities.
      for (MethodDescriptor<?, ?> method : methods("(?!Join|Chunk).*")) {
        String name = String.valueOf(method.getBareMethodName());
        ErrorDetail error = call(channel, method);
        if (error.getCode() == ErrorCode.ROLE_REFUSED.number()) {
          denied.add(name);
        } else if (!error.getMessage().contains("restricted to namespace")) {
          open.put(name, error.getMessage());
        }
      }
    } finally {
      channel.shutdownNow();
    }
    assertEquals(new TreeSet<>(UNSCOPED), open.keySet(), open::toString);
    assertTrue(
        denied.containsAll(
            List.of(
                "DeleteSnapshot",
                "RenameSnapshot",
                "LockSnapshot",
                "PurgeVersions",
                "EmptyTrash",
                "SetDirectoryQuota",
                "UpdateNamespace",
                "GrantRole",
                "EraseNamespaceKeys")),
        denied::toString);
  }

  /// Finds the services on the class path, so that new ones are covered.
  static List<MethodDescriptor<?, ?>> methods(String services) throws Exception {
    List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
    for (ClassPath.ClassInfo type :
        ClassPath.from(ErrorDetail.class.getClassLoader())
            .getTopLevelClasses(ErrorDetail.class.getPackageName())) {
      if (type.getSimpleName().matches(services + "Grpc")) {
        methods.addAll(
            ((ServiceDescriptor) type.load().getMethod("getServiceDescriptor").invoke(null))
                .getMethods());
      }
    }
    return methods;
  }

  static <Q, R> ErrorDetail call(ManagedChannel channel, MethodDescriptor<Q, R> method) {
    Message empty = (Message) method.parseRequest(InputStream.nullInputStream());
    Q request = method.parseRequest(forOtherNamespace(empty.toBuilder()).toByteString().newInput());
    try {
      var _ =
          ClientCalls.blockingUnaryCall(
              channel, method, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT), request);
      return ErrorDetail.getDefaultInstance();
    } catch (StatusRuntimeException e) {
      return ErrorTrailer.detail(e).orElse(ErrorDetail.getDefaultInstance());
    }
  }

  /// Sets every namespace field to /demo, at any depth.
  private static Message forOtherNamespace(Message.Builder message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields().reversed()) {
      if (field.getType() == FieldDescriptor.Type.STRING && field.getName().equals("namespace")) {
        message.setField(field, "demo");
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE && !field.isMapField()) {
        Message child = forOtherNamespace(message.newBuilderForField(field));
        if (child.getSerializedSize() > 0) {
          message.setField(field, field.isRepeated() ? List.of(child) : child);
        }
      }
    }
    return message.build();
  }

  private static void assertFails(ErrorCode code, Executable call) {
    SkerryException e = assertThrows(SkerryException.class, call);
    assertEquals(code, e.errorCode(), e::toString);
  }
}
