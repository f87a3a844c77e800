password: test
