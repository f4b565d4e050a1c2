package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.auth.WorkloadLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.csi.DriverCredential;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.PublishStagedFileRequest;
import io.skerry.proto.rpc.StageFileRequest;
import io.skerry.proto.rpc.StagedFileRef;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.TokenScope;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// P5: no RPC, including any that is added later, takes a credential out of its directory. The
/// requests are random, but name existing paths, inodes, handles and staged files. Their user owns
/// the namespace and all its files. `-Dseed=` reproduces a run.
@Tag("e2e")
@Tag("long")
@ParameterizedClass
@ValueSource(booleans = {false, true})
@ExtendWith(SharedCluster.class)
class P5ScopedCallsTest {
  private static final long SEED = Long.getLong("seed", new Random().nextLong());
  private static final Duration TTL = Duration.ofMinutes(30);

  /// Only files outside the scope have this word in their names, and this size.
  private static final String HIDDEN = "hidden";

  private static final int HIDDEN_BYTES = 7_919;

  /// The other services must refuse every call except those in [#OTHER_CALLS].
  private static final String FILE_SERVICES =
      "(Namespace|Session|Attribute|Lock|Feed|Trash|Version|Share|Snapshot|Object)Service/.*";

  private static final String NAMESPACE_WIDE_CALLS = ".*(Snapshots?|/SetShare|/SetDirectoryQuota)";

  private static final Set<String> OTHER_CALLS =
      Set.of(
          "ClusterService/DescribeCluster",
          "ClusterService/DescribeServer",
          "ClusterService/DescribeUpgrade",
          "ClusterService/Health",
          "ClusterService/ListGroups",
          "ClusterService/ListHostAccounts",
          "ClusterService/ListJobs",
          "ClusterService/ListNamespaces",
          "ClusterService/ListServers",
          "ClusterService/ListUsers",
          "ClusterService/WhoAmI",
          "CredentialService/CheckAccountChange",
          "CredentialService/FindConsole",
          "CredentialService/ListCredentials",
          "LinkService/ListLinks",
          "RollbackService/ExchangeProgress",
          "PartnerService/LocateNamespaces");

  /// These can succeed although the request names a file outside: they ignore it, or report an
  /// error for each entry.
  private static final Set<String> PARTIAL_CALLS =
      Set.of(
          "FeedService/Watch",
          "NamespaceService/ApplyBatch",
          "NamespaceService/OpenFiles",
          "NamespaceService/ReserveChunks",
          "NamespaceService/DiscardStagedFile");

  /// Whether the credential is that of a static CSI volume, and impersonates root.
  private final boolean asRoot;

  private final String namespace;
  private final String root;
  private final String directory;

  private final Random random = new Random(SEED);
  private final List<FileRef> inside = new ArrayList<>();
  private final List<FileRef> outside = new ArrayList<>();

  /// The ancestors and the file versions, some of which the caller may see.
  private final List<FileRef> undecided = new ArrayList<>();

  private final Set<Long> outsideInodes = new TreeSet<>();
  private final Set<String> succeeded = new TreeSet<>();
  private StagedFileRef staged = StagedFileRef.getDefaultInstance();
  private ByteString handle = ByteString.EMPTY;

  P5ScopedCallsTest(boolean asRoot) {
    this.asRoot = asRoot;
    namespace = asRoot ? "scoped-root" : "scoped-calls";
    root = "/" + namespace;
    directory = root + "/up/in";
  }

  @Test
  void noCallLeavesTheDirectory(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice");
        RawClient owner = connect(cluster, alice, TokenScope.FULL)) {
      admin
          .cluster()
          .createNamespace(
              TestNamespaces.withoutSnapshots(namespace)
                  .withOwner("alice")
                  .withDefaultRole(NamespaceRole.WRITER));
      FileSystem files = alice.files();
      createTree(files);
      long session = owner.openSession(namespace);
      openAndStageOutside(owner, session);
      String before = describeOutside(admin);

      var scope = new TokenScope(false, namespace, files.stat(directory).inode());
      try (RawClient client =
          asRoot ? connectAsRoot(cluster, admin, scope) : connect(cluster, alice, scope)) {
        assertHandleIsRefused(client, files.stat(root + "/up/out/hidden-file"));
        for (MethodDescriptor<?, ?> method : P5MirrorIdentityTest.methods("(?!Join|Chunk).*")) {
          if (method.getType() == MethodDescriptor.MethodType.UNARY) {
            fuzz(client, method, admin.files(), files);
          }
        }
      }

      assertEquals(before, describeOutside(admin), "-Dseed=" + SEED);
      var publish =
          PublishStagedFileRequest.newBuilder()
              .setId(owner.nextId(session))
              .setFile(path("up/out/file"))
              .setStaged(staged);
      owner.call(NamespaceServiceGrpc.getPublishStagedFileMethod(), publish.build());
    }
    assertTrue(succeeded.size() > 45, "too few requests were valid: " + succeeded);
    succeeded.removeIf(it -> it.matches(FILE_SERVICES) && !it.matches(NAMESPACE_WIDE_CALLS));
    succeeded.removeAll(OTHER_CALLS);
    assertEquals(Set.of(), succeeded);
  }

  private static RawClient connect(LocalCluster cluster, Skerry user, TokenScope scope)
      throws IOException {
    String token = user.cluster().createAccessToken("", "", TTL, scope).text();
    return new RawClient(
        cluster.metadataServers(), ClientConfig.ofToken(TokenLogin.login(token, TTL)).tls());
  }

  private static RawClient connectAsRoot(LocalCluster cluster, Skerry admin, TokenScope scope)
      throws IOException {
    DriverCredential credential = DriverCredential.create(admin.cluster(), "scoped-root", scope);
    WorkloadLogin login = WorkloadLogin.login(credential.address(), credential.token(), TTL);
    RawClient client = new RawClient(cluster.metadataServers(), login.tls());
    client.impersonateRoot();
    return client;
  }

  private FileRef path(String path) {
    return FileRef.newBuilder()
        .setNamespace(namespace)
        .addAllNames(path.isEmpty() ? List.of() : List.of(path.split("/", -1)))
        .build();
  }

  private FileRef inode(long id) {
    return FileRef.newBuilder().setNamespace(namespace).setBase(id).build();
  }

  private void createTree(FileSystem files) throws IOException {
    files.createDirectories(directory, 0755);
    files.createDirectories(root + "/up/out/hidden-directory", 0755);
    List<String> names =
        List.of("up/out/plain", "up/hidden", "up/out/hidden-file", "up/hidden-trash");
    for (String name : names) {
      Contents.write(files, root + "/" + name, Contents.of(1, HIDDEN_BYTES));
      Contents.overwrite(files, root + "/" + name, Contents.of(2, HIDDEN_BYTES));
    }
    restoreInside(files, files);
    files
        .shares()
        .add(root + "/up/out/hidden-directory", "user:bob", NamespaceRole.WRITER, _ -> {});
    files.snapshots().create(namespace, "s");
    for (String name :
        Stream.concat(names.stream(), Stream.of("up/out", "up/out/hidden-directory")).toList()) {
      for (String each : List.of(name, ".snapshots/s/" + name)) {
        long id = files.stat(root + "/" + each).inode();
        outside.addAll(List.of(path(each), inode(id)));
        outsideInodes.add(id);
      }
    }
    files.delete(root + "/up/hidden-trash");
    Stream.of("new", "up/new", "up/out/file", "up/in/link/hidden-file", "up/in/link/file")
        .forEach(it -> outside.add(path(it)));
    Stream.of("", "up", ".snapshots", ".snapshots/s/up").forEach(it -> undecided.add(path(it)));
    LongStream.range(1, 8).forEach(it -> undecided.add(path(".snapshots/@" + it)));
  }

  /// Undoes what earlier calls did to the scope's contents, which may include their permissions.
  private void restoreInside(FileSystem admin, FileSystem files) throws IOException {
    for (var entry : admin.list(directory)) {
      admin.deleteTree(entry.path());
    }
    admin.setMode(directory, 0777);
    files.createDirectory(directory + "/sub", 0777);
    files.createSymbolicLink(directory + "/link", "../out");
    Contents.write(files, directory + "/file", new byte[10]);
    inside.clear();
    for (String name : List.of("up/in", "up/in/sub", "up/in/file")) {
      inside.addAll(List.of(path(name), inode(files.stat(root + "/" + name).inode())));
    }
    Stream.of("up/in/file", "up/in/new", "up/in/sub/file", ".snapshots/s/up/in/file")
        .forEach(it -> inside.add(path(it)));
  }

  /// Obtains what the user's other clients hold, and might leak.
  private void openAndStageOutside(RawClient owner, long session) {
    var open = OpenFileRequest.newBuilder().setFile(path("up/out/hidden-file"));
    var opened = owner.call(NamespaceServiceGrpc.getOpenFileMethod(), open.build());
    handle = opened.getReadHandle();
    outside.add(inode(opened.getAttributes().getInode()).toBuilder().setHandle(handle).build());

    var stage =
        StageFileRequest.newBuilder().setId(owner.nextId(session)).setFile(path("up/out/file"));
    staged = owner.call(NamespaceServiceGrpc.getStageFileMethod(), stage.build()).getStaged();
    outside.add(inode(staged.getInode()));
  }

  /// Precedes the random calls, because the handle expires.
  private void assertHandleIsRefused(RawClient client, FileStatus file) {
    OpenFileRequest reopen =
        OpenFileRequest.newBuilder().setFile(inode(file.inode())).setReadHandle(handle).build();
    var refusal =
        assertThrows(
            StatusRuntimeException.class,
            () -> client.call(NamespaceServiceGrpc.getOpenFileMethod(), reopen));
    assertEquals(ErrorCode.CAPABILITY_REFUSED, RawClient.code(refusal));
  }

  private String describeOutside(Skerry admin) throws IOException {
    FileSystem files = admin.files();
    List<Object> state = new ArrayList<>();
    for (String parent : List.of("", "/up", "/up/out", "/up/out/hidden-directory")) {
      for (var entry : files.list(root + parent)) {
        if (!entry.path().equals(directory)) {
          state.add(entry);
          state.add(entry.isDirectory() ? "" : files.versions().list(entry.path()));
        }
      }
    }
    files.trash().list(root + "/up/hidden-trash").forEach(state::add);
    state.add(files.versions().list(root + "/up/hidden-trash"));
    state.add(files.snapshots().list(namespace));
    state.add(files.shares().list(root));
    return state.toString();
  }

  private void fuzz(
      RawClient client, MethodDescriptor<?, ?> method, FileSystem admin, FileSystem owner)
      throws IOException {
    String name = method.getFullMethodName().replace("skerry.rpc.v1.", "");
    boolean onFiles = name.matches(FILE_SERVICES);
    Descriptor type =
        ((Message) method.parseRequest(InputStream.nullInputStream())).getDescriptorForType();
    if (onFiles && type.findFieldByName("id") != null) {
      restoreInside(admin, owner);
    }
    long session = client.openSession(onFiles ? namespace : "");
    for (int i = 0; i < (onFiles ? 40 : 2); i++) {
      Message request = new Generator(client, session).message(type);
      String context = "-Dseed=" + SEED + ": " + name + " " + request;
      try {
        Message response = (Message) client.call(method, request);
        succeeded.add(name);
        assertTrue(
            PARTIAL_CALLS.contains(name)
                || values(request).noneMatch(it -> outside.contains(it.getValue())),
            context);
        assertFalse(values(response).anyMatch(it -> isHidden(it, request)), context + response);
      } catch (StatusRuntimeException e) {
        assertNotEquals(ErrorCode.INTERNAL, RawClient.code(e), context);
        assertFalse(isHidden(e.toString(), request), context + e);
      }
    }
  }

  /// Returns the values of all fields, at any depth.
  private static Stream<Map.Entry<String, Object>> values(Message message) {
    List<Map.Entry<String, Object>> values = new ArrayList<>();
    message
        .getAllFields()
        .forEach((field, value) -> {
          for (Object each : value instanceof List<?> list ? list : List.of(value)) {
            values.add(Map.entry(field.getName(), each));
            if (each instanceof Message nested) {
              values(nested).forEach(values::add);
            }
          }
        });
    return values.stream();
  }

  private boolean isHidden(Map.Entry<String, Object> field, Message request) {
    return switch (field.getValue()) {
      case String text -> isHidden(text, request);
      case Long id when field.getKey().equals("inode") -> outsideInodes.contains(id);
      case Long size when field.getKey().matches("size|bytes|local_bytes") -> size >= HIDDEN_BYTES;
      default -> false;
    };
  }

  private static boolean isHidden(String text, Message request) {
    return text.contains(HIDDEN) && !request.toString().contains(HIDDEN);
  }

  /// Fills in requests according to the names and types of their fields.
  private final class Generator {
    private final RawClient client;
    private final long session;

    Generator(RawClient client, long session) {
      this.client = client;
      this.session = session;
    }

    Message message(Descriptor type) {
      return switch (type.getName()) {
        case "RequestId" -> client.nextId(session);
        case "StagedFileRef" -> staged;
        case "FileRef" -> pick(pick(List.of(inside, inside, inside, outside, outside, undecided)));
        default -> {
          DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
          for (FieldDescriptor field : type.getFields()) {
            if (isUsuallyRequired(field) || random.nextInt(3) == 0) {
              message.setField(field, field.isRepeated() ? List.of(value(field)) : value(field));
            }
          }
          yield message.build();
        }
      };
    }

    private static boolean isUsuallyRequired(FieldDescriptor field) {
      return field.getName().matches("id|inode|namespace|session|name|object_key|staged|lock|share")
          || (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
              && field.getMessageType().getName().equals("FileRef")
              && field.getContainingOneof() == null);
    }

    private Object value(FieldDescriptor field) {
      return switch (field.getJavaType()) {
        case MESSAGE -> message(field.getMessageType());
        case STRING -> text(field.getName());
        case LONG -> number(field.getName());
        case INT -> random.nextInt(3);
        case BOOLEAN -> true;
        case BYTE_STRING -> handle;
        case ENUM -> pick(field.getEnumType().getValues());
        case FLOAT, DOUBLE -> field.getDefaultValue();
      };
    }

    private long number(String field) {
      return switch (field) {
        case "session" -> session;
        case "inode", "directory", "root" ->
            pick(pick(List.of(inside, outside)).stream().map(FileRef::getBase).toList());
        default -> random.nextLong(8);
      };
    }

    private String text(String field) {
      return switch (field) {
        case "namespace" -> namespace;
        case "object_key", "prefix" ->
            pick(List.of("file", "new", "link/plain", "up/out/plain", "in", "up/", "../out"));
        case "upload_id", "version_id", "after_id" -> pick(List.of("0000000000000001", "null"));
        case "grantee" -> "user:bob";
        case "owner", "group", "user" -> "alice";
        default -> pick(List.of("s", "up", "user.a", "../out", "file"));
      };
    }

    private <T> T pick(List<T> values) {
      return values.get(random.nextInt(values.size()));
    }
  }
}
