package io.skerry.testkit.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.ActivityFilter;
import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.history.UndoModel.Node;
import io.skerry.testkit.history.UndoModel.Place;
import io.skerry.transfer.undo.Undo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P8: three users change a tree at random, and undoing bob's changes gives the tree of an
/// [UndoModel], also if the leader is killed meanwhile. Undoing that returns to the tree before.
@Tag("e2e")
class P8UndoModelTest {
  private static final int ROUNDS = Integer.getInteger("skerry.undo.rounds", 12);
  private static final int STEPS = 50;
  private static final int DATA_GROUP = 1;

  private final long seed = Long.getLong("seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final List<String> log = new ArrayList<>();

  @Test
  void undoMatchesTheModel(@TempDir Path directory) throws Exception {
    try (LocalCluster cluster = LocalCluster.start(new ClusterSpec(3, 3, 1, "192m"), directory)) {
      for (int round = 0; round < ROUNDS; round++) {
        log.clear();
        try (TeamFolder team = new TeamFolder(cluster)) {
          check(team, round % 6 == 5 ? Optional.of(cluster) : Optional.empty());
        } catch (AssertionError e) {
          throw new AssertionError(
              "-Dseed=%d, round %d: %s%n%s"
                  .formatted(seed, round, e.getMessage(), String.join("\n", log)),
              e);
        }
      }
    }
  }

  private void check(TeamFolder team, Optional<LocalCluster> faulty) throws Exception {
    UndoModel model = new UndoModel();
    for (int i = 0; i < STEPS / 2; i++) {
      step(team, model, "alice");
    }
    model.forgetOperations();
    ActivityFilter bobs = team.from("bob");
    for (int i = 0; i < STEPS; i++) {
      step(team, model, pick(List.of("bob", "bob", "bob", "alice", "admin")));
    }
    Map<String, String> before = model.tree();
    assertEquals(before, team.tree());

    Undo undo = Undo.plan(team.admin, team.top, bobs);
    undo.steps().forEach(it -> log.add(it.toString()));
    Optional<String> leader = faulty.map(it -> it.awaitLeader(DATA_GROUP));
    var killed =
        CompletableFuture.runAsync(() -> faulty.ifPresent(it -> it.kill(leader.orElseThrow())));
    Undo.Result result = undo.run(it -> log.add(it.toString()));
    killed.get();
    model.undo("bob");
    assertEquals(model.tree(), team.tree());
    faulty.ifPresent(it -> it.restart(leader.orElseThrow()));

    Undo.plan(team.admin, team.top, result.redo()).run(it -> log.add("redo: " + it));
    assertEquals(before, team.tree());
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private void step(TeamFolder team, UndoModel model, String user) throws IOException {
    Skerry client = Map.of("alice", team.alice, "bob", team.bob).getOrDefault(user, team.admin);
    List<Node> nodes = model.nodes();
    Node parent =
        pick(
            Stream.concat(Stream.of(model.root), nodes.stream().filter(it -> it.directory))
                .toList());
    Place place = new Place(parent, "n" + random.nextInt(5));
    Optional<Node> present = Optional.ofNullable(parent.entries.get(place.name()));
    Optional<Node> other = nodes.isEmpty() ? Optional.empty() : Optional.of(pick(nodes));
    String content = user + log.size();
    int choice = random.nextInt(10);
    if (present.isEmpty()
        && choice < 3
        && other.filter(it -> !UndoModel.isWithin(parent, it)).isPresent()) {
      log.add(user + " moves " + other.get().path() + " to " + place.path());
      team.move(client, other.get().path(), place.path());
      model.place(user, other.get(), Optional.of(place));
    } else if (present.isEmpty()) {
      Node node = new Node(choice >= 8);
      log.add(user + " creates " + place.path() + (node.directory ? "/" : ""));
      model.place(user, node, Optional.of(place));
      if (node.directory) {
        client.files().createDirectory(team.path(place.path()), 0755);
      } else {
        team.write(client, place.path(), content);
        model.edit(user, node, content);
      }
    } else {
      change(team, model, client, user, present.get());
    }
  }

  private void change(TeamFolder team, UndoModel model, Skerry client, String user, Node node)
      throws IOException {
    Place place = node.place.orElseThrow();
    String content = user + log.size();
    int choice = random.nextInt(10);
    if (choice < 3) {
      log.add(user + " deletes " + place.path());
      client.files().deleteTree(team.path(place.path()));
      model.place(user, node, Optional.empty());
    } else if (!node.directory && choice < 8) {
      log.add(user + " edits " + place.path());
      team.write(client, place.path(), content);
      model.edit(user, node, content);
    } else if (!node.directory) {
      log.add(user + " saves " + place.path());
      Place draft = new Place(place.directory(), place.name() + ".tmp");
      team.write(client, draft.path(), content);
      team.move(client, draft.path(), place.path());
      Node saved = new Node(false);
      model.place(user, saved, Optional.of(draft));
      model.edit(user, saved, content);
      model.place(user, node, Optional.empty());
      model.place(user, saved, Optional.of(place));
    }
  }
}
