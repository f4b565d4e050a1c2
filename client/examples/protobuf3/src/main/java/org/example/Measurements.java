package org.example;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.skerry.client.CreateOptions;
import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import java.nio.file.Path;
import java.util.List;

/// Stores messages of protobuf 3.25 and reads them back. Skerry's own protobuf is relocated.
///
/// Usage: `Measurements IDENTITY-DIR METADATA-HOST:PORT`.
public final class Measurements {
  public static void main(String[] args) throws Exception {
    var config = ClientConfig.ofIdentity(Path.of(args[0]), List.of(args[1]));
    try (var skerry = Skerry.connect(config)) {
      var files = skerry.files();
      try (var out =
          files.create("/demo/measurements.pb", CreateOptions.defaults().overwriting())) {
        for (int number = 1; number <= 100_000; number++) {
          var value = Value.newBuilder().setNumberValue(number);
          Struct.newBuilder().putFields("value", value.build()).build().writeDelimitedTo(out);
        }
      }
      try (var file = files.open("/demo/measurements.pb");
          var in = file.stream()) {
        long sum = 0;
        for (Struct next; (next = Struct.parseDelimitedFrom(in)) != null; ) {
          sum += (long) next.getFieldsOrThrow("value").getNumberValue();
        }
        System.out.println("Sum: " + sum);
      }
    }
  }
}
