import time

import varve


def parse(entries):
    fee = int(entries["fee"].text)
    if fee < 1:
        raise varve.RejectedError("The fee must be positive.")
    return fee


def charge(job, transaction):
    transaction.add(f"pay/fees/{job.text}/python", fee.current)


with (
    varve.Client() as client,
    client.configuration("pay/billing/", parse) as fee,
    client.worker("pay/orders", charge, concurrency=2),
):
    while True:
        with client.lock("pay/report") as lock:
            last = client.get("pay/reports")
            number = int(last.text) + 1 if last else 1
            client.commit(varve.Put("pay/reports", number), when=[lock.fence], message="python")
        time.sleep(1)
