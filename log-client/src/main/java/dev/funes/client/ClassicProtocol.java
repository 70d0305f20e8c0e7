package dev.funes.client;

/**
 * The protocol of a group whose members are Kafka clients that use the classic group protocol.
 *
 * @param type the kind of application, such as {@code consumer} or {@code connect}. Topics and
 *     partition owners are known only for {@code consumer}.
 * @param name the protocol of the current generation, such as the assignor {@code range}; empty if
 *     the group has no members
 */
public record ClassicProtocol(String type, String name) {}
