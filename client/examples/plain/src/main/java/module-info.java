/// The example also runs on the module path.
module org.example.hello {
  requires io.skerry.client;
}
