apiVersion: v2
name: invoicing
description: An application that declares what it reads, and is rolled out only if it can read it.
version: 0.1.0
