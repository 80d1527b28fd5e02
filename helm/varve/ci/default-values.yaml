# No values: the chart generates the admin token and the certificate.
{}
