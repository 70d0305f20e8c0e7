"""Uses SQS and SNS with boto3, which speaks the query protocol in this version."""

import json

from protocols import NODES, aws, collect

sqs, other, sns = aws("sqs", NODES[0]), aws("sqs", NODES[1]), aws("sns", NODES[2])


def create(name, **attributes):
    url = sqs.create_queue(QueueName=name, Attributes=attributes)["QueueUrl"]
    found = sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])
    return url, found["Attributes"]["QueueArn"]


def receive(url, count, **options):
    def poll():
        return other.receive_message(
            QueueUrl=url, MaxNumberOfMessages=10, WaitTimeSeconds=1, **options
        ).get("Messages", [])

    return collect(poll, lambda messages: len(messages) >= count)


def text(value):
    return {"DataType": "String", "StringValue": value}


def attributes():
    url, _ = create("boto-standard")
    sent = sqs.send_message(
        QueueUrl=url, MessageBody="<a>&amp; ü</a>", MessageAttributes={"tag": text("</Value>")}
    )
    (message,) = receive(url, 1, MessageAttributeNames=["All"])
    other.delete_message(QueueUrl=url, ReceiptHandle=message["ReceiptHandle"])
    same = sent["MD5OfMessageAttributes"] == message["MD5OfMessageAttributes"]
    print("standard", message["Body"], message["MessageAttributes"]["tag"]["StringValue"], same)


def fifo():
    url, _ = create("boto.fifo", FifoQueue="true", ContentBasedDeduplication="true")
    for client, body in ((sqs, "a"), (other, "a"), (sqs, "b")):
        client.send_message(QueueUrl=url, MessageBody=body, MessageGroupId="g")
    print("fifo", *(message["Body"] for message in receive(url, 2)))


def dead_letters():
    dead_url, dead_arn = create("boto-dead")
    policy = json.dumps({"deadLetterTargetArn": dead_arn, "maxReceiveCount": 1})
    url, _ = create("boto-failing", RedrivePolicy=policy)
    sqs.send_message(QueueUrl=url, MessageBody="poison")
    (message,) = receive(url, 1)
    receipt = message["ReceiptHandle"]
    sqs.change_message_visibility(QueueUrl=url, ReceiptHandle=receipt, VisibilityTimeout=0)
    print("dead", receive(dead_url, 1)[0]["Body"])


def fan_out():
    topic = sns.create_topic(Name="boto")["TopicArn"]
    (all_url, all_arn), (eu_url, eu_arn) = create("boto-all"), create("boto-eu")
    only_eu = {"RawMessageDelivery": "true", "FilterPolicy": json.dumps({"region": ["eu"]})}
    sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=all_arn)
    sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=eu_arn, Attributes=only_eu)
    for region in ("us", "eu"):
        sns.publish(TopicArn=topic, Message=region, MessageAttributes={"region": text(region)})
    print("envelopes", *(json.loads(each["Body"])["Message"] for each in receive(all_url, 2)))
    print("filtered", *(each["Body"] for each in receive(eu_url, 1)))


def error():
    try:
        sqs.get_queue_url(QueueName="missing")
    except sqs.exceptions.QueueDoesNotExist as e:
        print("error", e.response["Error"]["Code"])


attributes()
fifo()
dead_letters()
fan_out()
error()
