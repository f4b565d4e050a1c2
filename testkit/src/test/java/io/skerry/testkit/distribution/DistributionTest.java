package io.skerry.testkit.distribution;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The assembled distribution, used as its documentation describes.
@Tag("e2e")
@Order(1)
class DistributionTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void theReadmeTourWorksAfterQuickstart() throws Exception {
    List<String> tour =
        Files.readAllLines(Transcript.REPOSITORY.resolve("README.md")).stream()
            .dropWhile(line -> !line.equals("## Tour"))
            .dropWhile(line -> !line.startsWith("```"))
            .skip(1)
            .takeWhile(line -> !line.startsWith("```"))
            .toList();
    assertTrue(tour.size() > 10 && tour.size() <= 15, "the tour needs 11 to 15 lines: " + tour);
    Commands.run(
        "cp", "-r", Transcript.REPOSITORY.resolve("docs").toString(), directory.toString());
    Files.createSymbolicLink(directory.resolve("docs/dangling"), Path.of("../nowhere"));
    List<String> commands =
        new ArrayList<>(List.of("./skerry quickstart # prints \"./skerry health\""));
    commands.addAll(tour.subList(0, tour.size() - 1));
    commands.addAll(
        """
        env -u SKERRY_DIR ./skerry ls /demo # prints "quickstart"
        ./skerry dev start && ./skerry dev kill s1 --no-wait # prints "killed s1"
        ./skerry dev kill s1 # fails with "not running"
        ./skerry dev kill all # prints "killed s4"
        ./skerry server standalone # fails with "multi-process"
        """
            .lines()
            .toList());
    commands.add(tour.getLast());
    Transcript.run(directory, commands);
  }

  @Test
  void aStandaloneServerSurvivesSigkillAndIsControlledByDev() throws Exception {
    Transcript.run(
        directory,
        """
        ./skerry server standalone --port 0 --demo 2>first &
        until grep -s ready first || ! kill -0 $!; do sleep 0.2; done # prints "ready"
        grep -m 1 standalone.aot /proc/$!/maps
        ./skerry server standalone # fails with "in use"
        head -c 3000000 /dev/urandom >file && ./skerry put file /demo/file
        SKERRY_JAVA_OPTS=-Xlog:class+load:file=classes ./skerry get /demo/file copy
        test $(grep -cE 'source: (file|jrt):' classes) -lt 300
        ./skerry dev kill all # prints "killed m1, s1, w1"
        ./skerry ls /demo # fails with "not running"
        ./skerry server standalone --dir .skerry 2>messages &
        until grep -s ready messages || ! kill -0 $!; do sleep 0.2; done # prints "ready"
        ./skerry cat /demo/file | cmp - file
        cat file | ./skerry put /dev/stdin /demo/piped && ./skerry get /demo/piped - | cmp - file
        ./skerry put -f - /demo/file <&- # fails with "Bad file descriptor"
        ./skerry put -f /dev/fd/3 /demo/file 3<&- # fails with "No such file"
        mkfifo pipe && (./skerry put pipe /demo/cut & echo $! >pid)
        { cat file && kill $(cat pid); yes || true; } >pipe
        ./skerry ls /demo/cut # fails with "No such file"
        ./skerry quickstart >again && grep 'all equal' again && grep existing again
        cat again # prints "Permission denied"
        grep plan.conflict-bob again # prints "Meet on Friday"
        ./skerry cat /demo/quickstart/notes/plan.txt # prints "Meet on Monday"
        ./skerry dev status # prints "(standalone)"
        ./skerry mkdir /demo/$'e\\e[2J' && touch .hotspotrc .hotspot_compiler
        script -qec './skerry ls /demo 2>/dev/null' /dev/null </dev/null # prints "e?[2J"
        ./skerry cat /demo/file 2>&1 | cmp - file
        ./skerry sync add --start job /demo/quickstart/notes # prints "not come back after a reboot"
        timeout 120 sh -c 'until test -e job/plan.txt; do sleep 0.2; done'
        ./skerry sync stop # prints "stopped the sync daemon"
        ./skerry sync status # prints "sync start"
        ./skerry dev stop && wait $! # prints "stopped 1 server"
        ./skerry dev wipe && test ! -e .skerry/nodes
        """
            .lines()
            .toList());
  }
}
