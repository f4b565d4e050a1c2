package io.skerry.metadata;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.Macs;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.text.Normalizer;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Enforces the package dependencies of the metadata server and the determinism of its core.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
  /// Not static, so that this large object can be garbage collected before later tests run.
  private final JavaClasses imported =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.skerry.metadata");

  private static final String[] CORE = {
    "io.skerry.metadata.model..",
    "io.skerry.metadata.state",
    "io.skerry.metadata.command..",
    "io.skerry.metadata.query",
    "io.skerry.metadata.rules..",
    "io.skerry.metadata.fsck",
    "io.skerry.metadata.placement"
  };

  private static final String[] EDGES = {
    "io.skerry.metadata.rpc..",
    "io.skerry.metadata.codec..",
    "io.skerry.metadata.raft.transport..",
    "io.skerry.metadata.raft.rollback..",
    "io.skerry.metadata.membership..",
    "io.skerry.metadata.leader..",
    "io.skerry.metadata.server.."
  };

  /// Sources of nondeterminism: clocks, randomness, threads, the environment and unordered
  /// collections.
  private static final Set<String> NONDETERMINISTIC_CALLS =
      Set.of(
          "java.lang.System.currentTimeMillis",
          "java.lang.System.nanoTime",
          "java.lang.System.getenv",
          "java.lang.System.getProperty",
          "java.lang.Math.random",
          "java.lang.Thread.<init>",
          "java.lang.Thread.ofVirtual",
          "java.lang.Thread.ofPlatform",
          "java.time.Instant.now",
          "java.time.InstantSource.system",
          "java.time.Clock.systemUTC",
          "java.time.LocalDateTime.now",
          "java.util.UUID.randomUUID",
          "java.util.Random.<init>",
          "java.util.HashMap.<init>",
          "java.util.HashSet.<init>",
          "java.util.IdentityHashMap.<init>",
          "java.util.Map.of",
          "java.util.Map.copyOf",
          "java.util.Set.of",
          "java.util.Set.copyOf",
          "java.util.stream.Collectors.toSet",
          "java.util.stream.Collectors.toMap",
          "java.util.stream.Collectors.groupingBy",
          "java.util.Collection.parallelStream",
          "java.util.stream.Stream.parallel");

  private void check(ArchRule rule) {
    rule.check(imported);
  }

  @Test
  void coreDependsOnlyOnItselfAndTheJdk() {
    check(
        classes()
            .that()
            .resideInAnyPackage(CORE)
            .should()
            .onlyDependOnClassesThat(
                resideInAnyPackage(
                        "java.lang..",
                        "java.math",
                        "java.util",
                        "java.util.function",
                        "java.util.regex",
                        "java.util.stream",
                        "java.nio.charset",
                        "java.time..",
                        "org.jspecify.annotations",
                        "io.skerry.proto.settings",
                        "io.skerry.proto.content",
                        "io.skerry.proto.types")
                    .and(not(belongToAnyOf(Macs.class)))
                    .or(resideInAnyPackage(CORE))
                    .or(belongToAnyOf(Normalizer.class, Normalizer.Form.class))
                    .or(belongToAnyOf(URLEncoder.class, URLDecoder.class))
                    .or(describe("unit conversion", c -> c.getName().endsWith(".TimeUnit")))));
  }

  @Test
  void coreIsPure() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage(CORE)
            .should()
            .callCodeUnitWhere(
                describe(
                    "clock, randomness, environment or unordered collection",
                    (JavaCall<?> call) ->
                        NONDETERMINISTIC_CALLS.contains(
                            call.getTargetOwner().getName() + "." + call.getName()))));
  }

  @Test
  void modelAndStateDoNotDependOnCommands() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage("io.skerry.metadata.model..", "io.skerry.metadata.state")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "io.skerry.metadata.command..",
                "io.skerry.metadata.query",
                "io.skerry.metadata.rules..",
                "io.skerry.metadata.placement"));
  }

  /// Switches on the table are exhaustive for row types only while no two types share a table.
  @Test
  void eachTableHasOneRowTypeInTheModel() {
    check(
        classes()
            .that()
            .implement(Row.class)
            .should()
            .beRecords()
            .andShould()
            .resideInAPackage("io.skerry.metadata.model.."));
    assertEquals(
        Table.values().length,
        imported.get(Row.class).getAllSubclasses().stream().filter(t -> !t.isInterface()).count());
  }

  @Test
  void onlyTheModelBuildsKeys() {
    check(
        classes()
            .that()
            .belongToAnyOf(KeyBytes.class)
            .should()
            .onlyHaveDependentClassesThat()
            .resideInAPackage("io.skerry.metadata.model.."));
  }

  @Test
  void commandsAreRecords() {
    check(
        classes()
            .that()
            .implement(Command.class)
            .and()
            .areNotInterfaces()
            .should()
            .beRecords()
            .andShould()
            .resideInAPackage("io.skerry.metadata.command.."));
  }

  @Test
  void onlyRaftPackageUsesJraft() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.skerry.metadata.raft..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.alipay.sofa.jraft.."));
  }

  @Test
  void onlyStorePackageUsesRocksDb() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.skerry.metadata.store")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.rocksdb.."));
  }

  @Test
  void generatedCodeStaysAtTheEdges() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages(EDGES)
            .and()
            .doNotHaveSimpleName("ReplicaVerifier") // connects raft.rollback to a replica
            .should()
            .dependOnClassesThat(
                resideInAPackage("io.grpc..")
                    .or(resideInAPackage("com.google.protobuf.."))
                    .or(resideInAPackage("io.skerry.proto.rpc.."))
                    .or(resideInAPackage("io.skerry.proto.mirror.."))
                    .or(resideInAPackage("io.skerry.proto.stored.."))));
  }

  @Test
  void onlyServerPackageExitsOrReadsEnvironment() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.skerry.metadata.server")
            .should()
            .callMethod(System.class, "exit", int.class)
            .orShould()
            .callMethod(System.class, "getenv", String.class));
  }

  @Test
  void packagesHaveNoCycles() {
    check(slices().matching("io.skerry.(**)").should().beFreeOfCycles());
  }

  @Test
  void staticFieldsAreFinal() {
    check(fields().that().areStatic().should().beFinal());
  }

  @Test
  void classNamesAvoidGenericSuffixes() {
    check(
        noClasses()
            .should()
            .haveNameMatching(".*(Util|Utils|Helper|Manager|Impl|Base|Common|Info)"));
  }
}
