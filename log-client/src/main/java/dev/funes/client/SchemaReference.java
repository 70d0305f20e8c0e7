package dev.funes.client;

/**
 * A registered schema that another one uses.
 *
 * @param name how the schema refers to it: an Avro type name, a Protobuf import, a JSON Schema
 *     {@code $ref} or an XSD {@code schemaLocation}
 * @param version in a request, {@link SchemaAdmin#LATEST} is also valid
 */
public record SchemaReference(String name, String subject, int version) {}
