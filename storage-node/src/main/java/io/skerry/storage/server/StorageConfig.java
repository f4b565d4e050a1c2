package io.skerry.storage.server;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skerry.storage.disks.DiskSet;
import io.skerry.storage.scrub.ScrubPace;
import io.skerry.storage.store.StartRefusedException;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What `storage.yaml` says. Keys without a default must be there, keys that are not listed are an
/// error.
///
/// @param cluster id of the cluster
/// @param node name of this node, the one in its certificate
/// @param site label of its site; default "a"
/// @param rack label of its rack; default "r1"
/// @param listen host:port of the chunk service
/// @param advertise host:port under which clients and other nodes reach it
/// @param statusListen host:port of health and metrics; loopback unless somebody must see it
///   elsewhere
/// @param data directories of the chunks, one on each disk
/// @param capacityBytes what the node may use of each disk; default 0: all of it
/// @param minFreeBytes what stays free on each disk; default 0: the smaller of 10 % and 2 GiB
/// @param diskTimeoutSeconds after which one of several disks is given up; default 0: a minute
/// @param bufferedWrites whether large chunks pass through the page cache; default false
/// @param writeWindowMebibytes that every writer may send ahead, 1 to 16; default 1
/// @param scrubSeconds in which every chunk is read and verified at least once; default 0: 28 days
/// @param scrubBytesPerSecond that are read for that from each disk at most; default 0: 64 MiB
/// @param repairBytesPerSecond of copies that it fetches from others at most; default 0: no limit
/// @param metadataServers host:port of each
/// @param tls where certificate and key are
public record StorageConfig(
    String cluster,
    String node,
    String site,
    String rack,
    HostPort listen,
    HostPort advertise,
    HostPort statusListen,
    List<Path> data,
    long capacityBytes,
    long minFreeBytes,
    long diskTimeoutSeconds,
    boolean bufferedWrites,
    int writeWindowMebibytes,
    long scrubSeconds,
    long scrubBytesPerSecond,
    long repairBytesPerSecond,
    List<String> metadataServers,
    Tls tls) {
  static final String SITE_DEFAULT = "a";
  static final String RACK_DEFAULT = "r1";
  private static final Duration SCRUB_PERIOD_DEFAULT = Duration.ofDays(28);
  private static final long SCRUB_BYTES_DEFAULT = 64 << 20;
  private static final int WINDOW_MAX = 16;

  /// Linux gives a command half of that, and then tries it again.
  private static final long DISK_TIMEOUT_SECONDS_DEFAULT = 60;

  public StorageConfig {
    data = List.copyOf(data);
    metadataServers = List.copyOf(metadataServers);
  }

  DiskSet.Spec disks() {
    return new DiskSet.Spec(
        cluster,
        node,
        data,
        capacityBytes,
        minFreeBytes,
        diskTimeoutSeconds == 0 ? DISK_TIMEOUT_SECONDS_DEFAULT : diskTimeoutSeconds,
        bufferedWrites);
  }

  /// How the node reads its chunks again.
  ScrubPace scrubPace() {
    return new ScrubPace(
        scrubSeconds == 0 ? SCRUB_PERIOD_DEFAULT : Duration.ofSeconds(scrubSeconds),
        scrubBytesPerSecond == 0 ? SCRUB_BYTES_DEFAULT : scrubBytesPerSecond);
  }

  /// Paths of PEM files.
  ///
  /// @param certificate own certificate first
  /// @param key PKCS #8, unencrypted
  /// @param authority the cluster's certificate authority
  public record Tls(Path certificate, Path key, Path authority) {}

  private static HostPort address(String key, String text) throws StartRefusedException {
    try {
      return HostPort.parse(text);
    } catch (IllegalArgumentException e) {
      throw new StartRefusedException(key + ": " + e.getMessage(), e);
    }
  }

  /// Reads a file. Relative paths in it start at the folder above its own.
  ///
  /// @throws StartRefusedException with one line that names the file and the key
  public static StorageConfig read(Path file) throws StartRefusedException {
    try {
      Path folder = file.toAbsolutePath().normalize().getParent();
      Path base = folder == null || folder.getParent() == null ? Path.of("/") : folder.getParent();
      return parse(Files.readString(file), base);
    } catch (NoSuchFileException e) {
      throw new StartRefusedException("no configuration file " + file, e);
    } catch (IOException e) {
      throw new StartRefusedException("cannot read configuration file " + file + ": " + e, e);
    } catch (StartRefusedException e) {
      throw new StartRefusedException(file + ": " + e.getMessage(), e);
    }
  }

  static StorageConfig parse(String yaml, Path base) throws StartRefusedException {
    try {
      Text text = new YAMLMapper().readValue(yaml, Text.class);
      if (text == null) {
        throw new StartRefusedException("the file is empty");
      }
      return text.config(base);
    } catch (UnrecognizedPropertyException e) {
      throw new StartRefusedException("unknown key " + path(e) + line(yaml, e), e);
    } catch (JsonMappingException e) {
      throw new StartRefusedException(path(e) + line(yaml, e) + ": " + e.getOriginalMessage(), e);
    } catch (JsonProcessingException e) {
      throw new StartRefusedException("not YAML: " + e.getOriginalMessage(), e);
    }
  }

  /// Where the offending key stands. The parser knows only where it had read to by then.
  private static String line(String yaml, JsonMappingException e) {
    String key =
        e.getPath().stream()
            .map(step -> String.valueOf(step.getFieldName()))
            .reduce("", (outer, inner) -> inner);
    Pattern found = Pattern.compile("(^|[\\s{,\"-])" + Pattern.quote(key) + "\"?\\s*:");
    List<String> lines = yaml.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      if (!lines.get(i).stripLeading().startsWith("#") && found.matcher(lines.get(i)).find()) {
        return " in line " + (i + 1);
      }
    }
    return "";
  }

  private static String path(JsonMappingException e) {
    return e.getPath().stream()
        .map(step -> step.getFieldName() == null ? "[]" : step.getFieldName())
        .collect(Collectors.joining("."));
  }

  /// The file as it stands, before defaults and checks.
  private record Text(
      @JsonProperty("cluster") @Nullable String cluster,
      @JsonProperty("node") @Nullable String node,
      @JsonProperty("site") @Nullable String site,
      @JsonProperty("rack") @Nullable String rack,
      @JsonProperty("listen") @Nullable String listen,
      @JsonProperty("advertise") @Nullable String advertise,
      @JsonProperty("statusListen") @Nullable String statusListen,
      @JsonProperty("data") @JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
          @Nullable List<String> data,
      @JsonProperty("capacityBytes") long capacityBytes,
      @JsonProperty("minFreeBytes") long minFreeBytes,
      @JsonProperty("diskTimeoutSeconds") long diskTimeoutSeconds,
      @JsonProperty("bufferedWrites") boolean bufferedWrites,
      @JsonProperty("writeWindowMebibytes") @Nullable Integer writeWindowMebibytes,
      @JsonProperty("scrubSeconds") long scrubSeconds,
      @JsonProperty("scrubBytesPerSecond") long scrubBytesPerSecond,
      @JsonProperty("repairBytesPerSecond") long repairBytesPerSecond,
      @JsonProperty("metadataServers") @Nullable List<String> metadataServers,
      @JsonProperty("tls") @Nullable TlsText tls) {

    StorageConfig config(Path base) throws StartRefusedException {
      TlsText files = tls == null ? new TlsText(null, null, null) : tls;
      return new StorageConfig(
          required("cluster", cluster),
          required("node", node),
          site == null ? SITE_DEFAULT : site,
          rack == null ? RACK_DEFAULT : rack,
          address("listen", required("listen", listen)),
          address("advertise", required("advertise", advertise)),
          address("statusListen", required("statusListen", statusListen)),
          directories(base),
          notNegative("capacityBytes", capacityBytes),
          notNegative("minFreeBytes", minFreeBytes),
          notNegative("diskTimeoutSeconds", diskTimeoutSeconds),
          bufferedWrites,
          window(),
          notNegative("scrubSeconds", scrubSeconds),
          notNegative("scrubBytesPerSecond", scrubBytesPerSecond),
          notNegative("repairBytesPerSecond", repairBytesPerSecond),
          servers(),
          new Tls(
              base.resolve(required("tls.certificate", files.certificate)),
              base.resolve(required("tls.key", files.key)),
              base.resolve(required("tls.authority", files.authority))));
    }

    private int window() throws StartRefusedException {
      int window = writeWindowMebibytes == null ? 1 : writeWindowMebibytes;
      if (window < 1 || window > WINDOW_MAX) {
        throw new StartRefusedException("key writeWindowMebibytes must be 1 to " + WINDOW_MAX);
      }
      return window;
    }

    private List<Path> directories(Path base) throws StartRefusedException {
      if (data == null || data.isEmpty()) {
        throw new StartRefusedException("key data is missing");
      }
      List<Path> directories = new ArrayList<>();
      for (String written : data) {
        Path next = base.resolve(required("data", written));
        for (Path earlier : directories) {
          if (inside(next, earlier) || inside(earlier, next)) {
            throw new StartRefusedException(
                "data: " + earlier + " and " + next + " overlap; name one directory on each disk");
          }
        }
        directories.add(next);
      }
      return directories;
    }

    private static boolean inside(Path inner, Path outer) {
      return inner.normalize().startsWith(outer.normalize());
    }

    private List<String> servers() throws StartRefusedException {
      if (metadataServers == null || metadataServers.isEmpty()) {
        throw new StartRefusedException("key metadataServers is missing");
      }
      for (String server : metadataServers) {
        address("metadataServers", String.valueOf(server));
      }
      return metadataServers;
    }

    private static String required(String key, @Nullable String value)
        throws StartRefusedException {
      if (value == null || value.isBlank()) {
        throw new StartRefusedException("key " + key + " is missing");
      }
      return value;
    }

    private static long notNegative(String key, long value) throws StartRefusedException {
      if (value < 0) {
        throw new StartRefusedException("key " + key + " is negative: " + value);
      }
      return value;
    }
  }

  private record TlsText(
      @JsonProperty("certificate") @Nullable String certificate,
      @JsonProperty("key") @Nullable String key,
      @JsonProperty("authority") @Nullable String authority) {}
}
