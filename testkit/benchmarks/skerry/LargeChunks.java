import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.config.ClientConfig;
import java.nio.file.Path;
import java.util.List;

/// Creates the namespace /large with chunks of the maximum size, which the command line cannot set.
///
/// Arguments: `IDENTITY_DIR SERVER`. Used by store-costs.
@SuppressWarnings("DefaultPackage") // launched from source
final class LargeChunks {
  private LargeChunks() {}

  public static void main(String[] arguments) throws Exception {
    ClientConfig config = ClientConfig.ofIdentity(Path.of(arguments[0]), List.of(arguments[1]));
    try (Skerry skerry = Skerry.connect(config)) {
      NamespaceSpec spec = NamespaceSpec.of("large").withReplicas(1, 1);
      skerry.cluster().createNamespace(spec.withSizes(64 << 10, 64 << 20));
    }
  }
}
