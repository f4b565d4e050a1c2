package io.skerry.testkit.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/// Checks that shipped code puts a value into a command only with `ShellCommand`, or with the
/// `shell` tag in the console's pages.
final class PrintedCommandTest {
  /// Stands for an expression that is concatenated with text or formatted into it.
  private static final String VALUE = "§";

  /// Stands for a `ShellCommand`, which text may follow but no further argument.
  private static final String COMMAND = "¶";

  /// The start of a command: Skerry, a command that its messages suggest, or any after "run:".
  private static final String PROGRAM =
      "(?:(?<![\\w./-])(?:skerry|sudo|systemctl|journalctl|launchctl|fusermount3?|kubectl"
          + "|(?:aws|chmod|chown|rm|mv|cp|ssh|umount|curl|git)(?= -))"
          + "|export [A-Z_]+=\\S*?|run: [a-z]+)";

  /// The words with which a sentence continues after a command.
  private static final String PROSE =
      "(?:a|and|as|at|before|but|creates|for|from|here|if|in|is|no|on|or|prints|reports|says|shows"
          + "|the|there|to|until|when|with) ";

  private static final Pattern COMMAND_WITH_VALUE =
      Pattern.compile(
          "(?:%s|%s(?= ))(?:(?: (?!%s)[\\w/=@~.:+-]*[\\w/=-])* [\\w/=@~.:+'\"-]*)?%s"
              .formatted(PROGRAM, COMMAND, PROSE, VALUE));

  /// Text that is no command, or whose values are constants, by file.
  private static final Map<String, String> EXCEPTIONS =
      Map.of(
          "CommandTable.java",
          "skerry §",
          "BenchOptions.java",
          "skerry §",
          "QuickstartCommand.java",
          "skerry §",
          "SystemdUnit.java",
          "journalctl --user -u §",
          "Daemon.java",
          "skerry §",
          "StoreCipher.java",
          "skerry replica \\w+ §");

  @Test
  void noValueIsConcatenatedOrFormattedIntoACommand() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : MessageTextTest.shippedSources()) {
      String name = file.getFileName().toString();
      String code = Files.readString(file);
      (name.endsWith(".java")
              ? inJava(code)
              : name.endsWith(".js") ? inScript(code) : List.<String>of())
          .stream()
              .filter(it -> !it.matches(EXCEPTIONS.getOrDefault(name, "")))
              .forEach(it -> found.add(name + ": " + it));
    }
    assertEquals("", String.join("\n", found), "build these commands with ShellCommand");
  }

  @Test
  void recognizesValuesInCommands() throws IOException {
    for (String expression :
        List.of(
            "\"see: skerry trash list \" + path",
            "\"see: skerry\" + \" share list '\" + path + \"'\"",
            "(\"%s; see: skerry share\" + \" list %1$s\").formatted(path)",
            "String.format(\"skerry namespace set x store=%s\", store)",
            "text.append(\"skerry rm -r \").append(path)",
            "context.command() + \" sync log \" + name",
            "\"%s sync log %s\".formatted(context().command(), name)",
            "ShellCommand.of(\"skerry mv %s\", from) + ' ' + to",
            "ShellCommand.of(\"skerry ls \" + path)",
            "ShellCommand.of(template, path)",
            "\"export SKERRY_DIR=\" + directory",
            "\"run: tar xf \" + archive")) {
      assertFalse(inJava("class A { Object a = " + expression + "; }").isEmpty(), expression);
    }
    assertFalse(inScript("html`<code>skerry ls ${path}</code>`").isEmpty());
    assertEquals(List.of(), inScript("shell`skerry ls ${path}`"));
  }

  private static List<String> inScript(String code) {
    return commands(
        code.replaceAll("shell`[^`]*`", "").replace("${", VALUE).replaceAll("['\"`] \\+ ", VALUE));
  }

  private static List<String> commands(String text) {
    return COMMAND_WITH_VALUE.matcher(text).results().map(MatchResult::group).toList();
  }

  private static List<String> inJava(String code) throws IOException {
    if (!Pattern.compile(PROGRAM + "|ShellCommand|command\\(\\)").matcher(code).find()) {
      return List.of();
    }
    var source = SimpleJavaFileObject.forSource(URI.create("string:///A.java"), code);
    JavacTask task =
        (JavacTask)
            ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, null, null, List.of(source));
    List<String> found = new ArrayList<>();
    for (CompilationUnitTree unit : task.parse()) {
      new Finder().scan(unit, found);
    }
    return found.stream().distinct().toList();
  }

  private static final class Finder extends TreeScanner<Void, List<String>> {
    @Override
    public Void visitBinary(BinaryTree tree, List<String> found) {
      found.addAll(commands(text(tree)));
      return super.visitBinary(tree, found);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, List<String> found) {
      if (!isShellCommand(call)) {
        found.addAll(commands(text(call)));
      } else if (!isConstant(call.getArguments().getFirst())) {
        found.add(call.toString());
      }
      return super.visitMethodInvocation(call, found);
    }
  }

  private static boolean isShellCommand(MethodInvocationTree call) {
    return call.getMethodSelect().toString().equals("ShellCommand.of");
  }

  private static boolean isConstant(ExpressionTree tree) {
    return tree instanceof LiteralTree
        || (tree instanceof BinaryTree sum
            && isConstant(sum.getLeftOperand())
            && isConstant(sum.getRightOperand()));
  }

  /// Returns the text that an expression yields, with [#VALUE] for what is not constant.
  private static String text(Tree tree) {
    return switch (tree) {
      case LiteralTree literal -> String.valueOf(literal.getValue());
      case ParenthesizedTree inner -> text(inner.getExpression());
      case BinaryTree sum when sum.getKind() == Tree.Kind.PLUS ->
          text(sum.getLeftOperand()) + text(sum.getRightOperand());
      case MethodInvocationTree call when isShellCommand(call) -> COMMAND;
      case MethodInvocationTree call
          when call.getMethodSelect() instanceof MemberSelectTree method ->
          text(method, call.getArguments());
      default -> tree.toString().equals("skerry") ? "skerry" : VALUE;
    };
  }

  private static String text(MemberSelectTree method, List<? extends ExpressionTree> arguments) {
    return switch (method.getIdentifier().toString()) {
      case "command" ->
          method.getExpression().toString().matches("context.*|launcher") ? "skerry" : VALUE;
      case "toString" -> text(method.getExpression());
      case "formatted" -> format(method.getExpression(), arguments);
      case "format" ->
          arguments.isEmpty()
              ? VALUE
              : format(arguments.getFirst(), arguments.subList(1, arguments.size()));
      case "append", "concat" ->
          arguments.size() == 1 ? text(method.getExpression()) + text(arguments.getFirst()) : VALUE;
      default -> VALUE;
    };
  }

  private static String format(Tree template, List<? extends ExpressionTree> arguments) {
    int[] next = {0};
    return Pattern.compile("%(?:(\\d)\\$)?[-,.\\d]*([a-zA-Z%])")
        .matcher(text(template))
        .replaceAll(match -> {
          if (match.group(2).matches("[n%]")) {
            return "\n";
          }
          int index = match.group(1) == null ? next[0]++ : Integer.parseInt(match.group(1)) - 1;
          String argument = index < arguments.size() ? text(arguments.get(index)) : VALUE;
          return argument.matches("skerry|" + COMMAND) ? argument : VALUE;
        });
  }
}
