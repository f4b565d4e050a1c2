/// The example also runs on the module path.
module org.example.notes {
  requires io.skerry.sync;
}
