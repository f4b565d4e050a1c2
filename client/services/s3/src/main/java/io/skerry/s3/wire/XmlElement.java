package io.skerry.s3.wire;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/// An element of a request document. Attributes and namespaces are dropped.
public record XmlElement(String name, String text, List<XmlElement> children) {
  private static final int MAX_DEPTH = 8;

  /// Enough for 10,000 parts, each with a number, an ETag, a checksum and a size.
  private static final int MAX_ELEMENTS = 60_000;

  /// Parses a document. It must not have a document type, so it cannot define entities.
  ///
  /// @param root the required name of the root element
  public static XmlElement parse(String document, String root) throws S3Exception {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    // These limits also count predefined entities such as &amp;.
    factory.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
    factory.setProperty("jdk.xml.totalEntitySizeLimit", 0);
    try {
      XMLStreamReader reader = factory.createXMLStreamReader(new StringReader(document));
      List<XmlElement> roots = new TreeBuilder(reader).read("", 0).children();
      if (roots.size() != 1 || !roots.getFirst().name().equals(root)) {
        throw S3Error.MALFORMED_XML.because("The root element must be " + root + ".");
      }
      return roots.getFirst();
    } catch (XMLStreamException e) {
      throw S3Error.MALFORMED_XML.because("The body is not well-formed XML.");
    }
  }

  /// Fails if a child has another name than these.
  public XmlElement allowOnly(String... names) throws S3Exception {
    List<String> allowed = List.of(names);
    for (XmlElement child : children) {
      if (!allowed.contains(child.name)) {
        throw S3Error.MALFORMED_XML.because(
            name + " does not support the element " + child.name + ".");
      }
    }
    return this;
  }

  public List<XmlElement> all(String child) {
    return children.stream().filter(it -> it.name.equals(child)).toList();
  }

  /// Returns a child that must occur exactly once.
  public XmlElement one(String child) throws S3Exception {
    List<XmlElement> found = all(child);
    if (found.size() != 1) {
      throw S3Error.MALFORMED_XML.because(name + " must have one element " + child + ".");
    }
    return found.getFirst();
  }

  /// Returns the text of an optional child, or an empty string.
  public String textOf(String child) throws S3Exception {
    return all(child).isEmpty() ? "" : one(child).text;
  }

  private static final class TreeBuilder {
    private final XMLStreamReader reader;
    private int elements;

    TreeBuilder(XMLStreamReader reader) {
      this.reader = reader;
    }

    XmlElement read(String name, int depth) throws XMLStreamException, S3Exception {
      if (depth > MAX_DEPTH || ++elements > MAX_ELEMENTS) {
        throw S3Error.MALFORMED_XML.because("The document has too many elements or levels.");
      }
      StringBuilder text = new StringBuilder();
      List<XmlElement> children = new ArrayList<>();
      while (true) {
        switch (reader.next()) {
          case XMLStreamConstants.START_ELEMENT ->
              children.add(read(reader.getLocalName(), depth + 1));
          case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA, XMLStreamConstants.SPACE ->
              text.append(reader.getText());
          case XMLStreamConstants.END_ELEMENT, XMLStreamConstants.END_DOCUMENT -> {
            return new XmlElement(name, text.toString(), List.copyOf(children));
          }
          case XMLStreamConstants.COMMENT, XMLStreamConstants.PROCESSING_INSTRUCTION -> {}
          default ->
              throw S3Error.MALFORMED_XML.because("Document types and entities are not allowed.");
        }
      }
    }
  }
}
