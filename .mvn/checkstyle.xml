<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Size limits and naming rules. google-java-format checks formatting; Error Prone checks correctness. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>

  <module name="LineLength">
    <property name="max" value="100"/>
    <property name="ignorePattern" value="^(package|import) .*|https?://"/>
  </module>
  <module name="FileTabCharacter"/>
  <!-- Every package needs a package-info.java; test packages are exempt. -->
  <module name="JavadocPackage"/>

  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="50"/>
      <property name="countEmpty" value="false"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="5"/>
      <property name="tokens" value="METHOD_DEF"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
    <module name="OneTopLevelClass"/>
    <module name="TypeName">
      <property name="format"
          value="^(?!.*(Util|Utils|Helper|Manager|Impl|Base|Common|Info)$)[A-Z][a-zA-Z0-9]*$"/>
      <message key="name.invalidPattern"
          value="Type name ''{0}'' is too generic (Util, Helper, Manager, Impl, Base, Common, Info) or is not in camel case."/>
    </module>
    <!-- Libraries and servers must use the logger; only the CLI writes to the terminal. -->
    <module name="RegexpSinglelineJava">
      <property name="id" value="terminal"/>
      <property name="format" value="System\.(out|err)\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Use a logger; only the CLI may write to System.out and System.err."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="rename"/>
      <property name="format" value="\bFiles(\.|::)move\b|\.renameTo\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Use DurableFiles to replace or rename a local file."/>
    </module>
  </module>

  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/](frontends[\\/]cli|dev[\\/]localcluster|deploy[\\/]standalone)[\\/]|[\\/]src[\\/]test[\\/]"/>
    <property name="id" value="terminal"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
    <property name="checks" value="JavadocPackage"/>
  </module>
  <!-- Single-file programs that scripts launch from source. -->
  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/]testkit[\\/](checks|benchmarks)[\\/]"/>
    <property name="checks" value="JavadocPackage|RegexpSinglelineJava"/>
  </module>
  <!-- Real renames: of the user's files in transfers and sync, of a chunk segment, a rotated log and a damaged
       database, and one that must not replace its target. Tests may rename anything. -->
  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/](proto[\\/]files|transfer[\\/]local|src[\\/]test|testkit)[\\/]|[\\/](PortableFiles|SegmentWriter|JobLog|SyncState|QuorumLossRecovery)\.java"/>
    <property name="id" value="rename"/>
  </module>
  <!-- One exhaustive switch, with a line per table. -->
  <module name="SuppressionSingleFilter">
    <property name="files" value="RowFormat\.java"/>
    <property name="checks" value="MethodLength"/>
  </module>
</module>
